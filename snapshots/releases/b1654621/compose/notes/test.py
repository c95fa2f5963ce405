from urllib.request import urlopen

before = int(urlopen("http://web/", timeout=5).read())
urlopen("http://web/", b"", timeout=5)
assert int(urlopen("http://web/", timeout=5).read()) == before + 1, "the note is missing"
