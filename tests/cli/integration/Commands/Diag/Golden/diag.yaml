bundle:
  file: FOLDER/fault.tar.gz
  files: "32 files"
missing: []
exit 0
