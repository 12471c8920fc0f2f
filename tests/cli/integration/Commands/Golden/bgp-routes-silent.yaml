routes: []
notChecked:
- "The announcements of node n3 were not checked: the Node is not Ready."
exit 0
