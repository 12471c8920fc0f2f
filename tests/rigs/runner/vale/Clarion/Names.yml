# The lookbehind skips identifiers in XML comments, such as <see cref="Name"/> and <c>Name</c>.
extends: substitution
message: "Write '%s' instead of '%s'."
level: error
ignorecase: false
swap:
  '(?<!="|<c>|\.)(?:Metal ?Lb|Metallb|Metal LB)': MetalLB
  Github: GitHub
  '(?<!="|<c>|\.)(?:Ipv4|IPV4)': IPv4
  '(?<!="|<c>|\.)(?:Ipv6|IPV6)': IPv6
  GatewayAPI: Gateway API
  Openshift: OpenShift
  Websockets?: WebSocket
