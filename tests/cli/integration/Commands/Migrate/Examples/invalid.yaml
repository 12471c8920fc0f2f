address-pools:
- name: good
  protocol: layer2
  addresses: [192.168.1.0/28]
- name: turned
  protocol: layer2
  addresses: [192.168.2.9-192.168.2.1]
- name: overlapping
  protocol: layer2
  addresses: [192.168.1.8/29]
peers:
- my-asn: 64500
  peer-address: 10.0.0.1
- my-asn: 64500
  peer-asn: 64501
  peer-address: 10.0.0.1
  peer-port: 20000
  hold-time: soon
