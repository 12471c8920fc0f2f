extends: existence
message: "Start the summary with a verb or with the noun that it describes."
level: error
nonword: true
raw:
  - '<summary>[\s/]*(?:Who|Of|So|By|With|What)\b'
