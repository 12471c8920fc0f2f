# The lookbehind skips identifiers in XML comments, such as <see cref="Name"/> and <c>Name</c>.
extends: substitution
message: "Write '%s' instead of '%s'."
level: error
ignorecase: true
swap:
  anew: again
  by lot: at random
  (?:is|are) away(?! from): is unavailable
  processor time: CPU time
  mend(?:s|ed)?: fix
  chang(?:e|es|ed|ing) over(?! time| the| a): migrate
  '(?<!="|<c>|\.)patience': timeout
  '(?<!="|<c>|\.)refusals': validation errors
  '(?<!="|<c>|\.)keepers?': reconciler
  (?:request|response) heads?: headers
  (?:CLI|command[- ]line) verbs?: command
  test rings?: test suite
  clarion page: clarion dashboard
