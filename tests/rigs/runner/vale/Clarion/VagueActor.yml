extends: existence
message: "Name the actor (the client, the node, you) instead of writing '%s'."
level: error
ignorecase: true
tokens:
  - whoever
  - nobody
  - somebody
  - everybody
  - anybody
