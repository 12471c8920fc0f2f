"""Lists objects with unusual values, which are sent as dry runs before the sequences."""

from sequences import create_object

GOLD = {"matchLabels": {"tier": "gold"}}
REPEATED_VALUE = {"matchExpressions": [{"key": "tier", "operator": "In", "values": ["gold", "gold"]}]}
REQUIRED_FIELDS = {
    "IPAddressPool": {"addresses": ["192.0.2.0/24"]},
    "BGPPeer": {"myASN": 64500, "peerASN": 64501, "peerAddress": "10.89.0.1"},
}

UNUSUAL = {
    "IPAddressPool": [
        {"addresses": ["192.0.2.7/24", "2001:db8::7/64"]},
        {"addresses": [" 192.0.2.1 - 192.0.2.9 ", "2001:DB8:0::1 - 2001:0db8::9"]},
        {"addresses": ["192.0.2.0/32"], "avoidBuggyIPs": True},
        {"addresses": ["127.0.0.0/24", "169.254.0.0/24", "224.0.0.0/24", "fe80::/64"]},
        {"addresses": ["10.89.0.0/24", "::/1"]},
        {"serviceAllocation": {"priority": -1, "namespaces": [""]}},
        {"serviceAllocation": {"namespaces": ["default", "default"]}},
        {"serviceAllocation": {"namespaceSelectors": [{}], "serviceSelectors": [{}]}},
        {"serviceAllocation": {"serviceSelectors": [GOLD, GOLD]}},
        {"serviceAllocation": {"namespaceSelectors": [REPEATED_VALUE]}},
    ],
    "L2Advertisement": [
        {"ipAddressPools": ["a", "a"]},
        {"ipAddressPools": [""], "interfaces": ["", "a-name-that-is-too-long"]},
        {"nodeSelectors": [GOLD, GOLD]},
        {"nodeSelectors": [GOLD, {"matchExpressions": [{"key": "tier", "operator": "In", "values": ["gold"]}]}]},
        {"serviceSelectors": [GOLD, GOLD]},
        {"preferredNodeSelectors": [{"weight": 1, "preference": REPEATED_VALUE}]},
    ],
    "BGPAdvertisement": [
        {"peers": ["first", "first"]},
        {"communities": ["64500:1", "64500:1"]},
        {"communities": ["0:0", "64500:01"]},
        {"serviceSelectors": [GOLD, GOLD]},
    ],
    "BGPPeer": [
        {"holdTime": "3500ms"},
        {"holdTime": "90s", "keepaliveTime": "0s"},
        {"nodeSelectors": [GOLD, GOLD]},
        {"passwordSecret": {"name": "missing", "namespace": "default"}},
        {"peerAddress": "fe80::1"},
        {"sourceAddress": "fd89::11"},
        {"routerID": "", "sourceAddress": "", "password": "", "passwordSecret": {}, "bfdProfile": "", "vrf": ""},
    ],
    "Community": [
        {},
        {"communities": [{"name": "local", "value": "64500:1"}, {"name": "a:b", "value": "64500:1"}]},
    ],
}

# Clarion rejects these values on purpose. See the intended differences in docs/reference/migration-report.md.
INVALID = {
    "IPAddressPool": [{"addresses": ["::ffff:192.0.2.0/120"]}, {"addresses": ["192.0.2.0/024"]}],
    "BGPAdvertisement": [
        {"aggregationLengthV6": 0}, {"communities": ["local", "local"]}, {"communities": ["064500:1"]},
    ],
    "BGPPeer": [
        {"routerID": "fd89::11"}, {"routerID": "0.0.0.0"}, {"holdTime": "24h"}, {"password": "x" * 81},
        {"password": "secret", "passwordSecret": {"name": "missing"}},
    ],
    "Community": [{"communities": [{"value": "64500:1"}]}],
}


def create_objects(fields_by_kind):
    return [create_object(kind, "unusual", REQUIRED_FIELDS.get(kind, {}) | fields)
            for kind, variants in fields_by_kind.items() for fields in variants]
