apiVersion: v1
kind: Event
metadata:
  name: balanced.1
involvedObject: {kind: Service, apiVersion: v1, name: balanced, namespace: NAMESPACE}
reason: Assigned
message: got 192.0.2.7
type: Normal
count: 3
firstTimestamp: "2020-01-01T08:00:00Z"
lastTimestamp: "2020-01-01T09:00:00Z"
source: {component: clarion, host: n1}
