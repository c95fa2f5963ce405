# Python lists the folder of its script at an import. An editor or a build adds unrelated files there during the run.
# meanwhile: new files
# linux: imported

print('= imported')
