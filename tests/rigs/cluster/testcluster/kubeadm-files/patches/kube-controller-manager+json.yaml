# With the default deadline of 10 s, the leader exits whenever the machine is busy.
- {op: add, path: /spec/containers/0/command/-, value: --leader-elect-lease-duration=45s}
- {op: add, path: /spec/containers/0/command/-, value: --leader-elect-renew-deadline=40s}
- {op: add, path: /spec/containers/0/command/-, value: --leader-elect-retry-period=5s}
