bundle:
  file: FOLDER/fault.tar.gz
  files: "33 files"
missing: []
exit 0
