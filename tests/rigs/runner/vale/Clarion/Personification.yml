# The lookbehind skips identifiers in XML comments, such as <see cref="Name"/> and <c>Name</c>.
extends: existence
message: "Do not personify software with '%s'. Use a verb such as receive, report, return or assume."
level: error
ignorecase: true
tokens:
  - '(?<!="|<c>|\.)hears?'
  - '(?<!="|<c>|\.)heard'
  - believes?
  - (?:is|are|was|were) told
