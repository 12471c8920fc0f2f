warnings: []
notChecked: []
exit 0
