# The lookbehind skips identifiers in XML comments, such as <see cref="Name"/> and <c>Name</c>.
extends: substitution
message: "Use the American spelling '%s' instead of '%s'."
level: error
ignorecase: true
swap:
  analys(?:e|ed|ing): analyze
  behaviours?: behavior
  '(?<!="|<c>|\.)catalogues?': catalog
  centres?: center
  colours?: color
  favours?: favor
  honour(?:s|ed)?: honor
  labelled: labeled
  licences?: license
  misspelt: misspelled
  neighbours?: neighbor
  authoris(?:e|es|ed|ation): authorize
  initialis(?:e|es|ed|ation): initialize
  normalis(?:e|es|ed|ation): normalize
  recognis(?:e|es|ed): recognize
  serialis(?:e|es|ed|ation): serialize
