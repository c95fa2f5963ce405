// The store of store.c in Go.
package main

import (
	"fmt"
	"net/http"
	"os"
	"sync"
)

var (
	lock   sync.Mutex
	table  [16]string
	isRacy = os.Args[len(os.Args)-1] == "racy"
)

func put(key int, value string) {
	lock.Lock()
	changed := table
	changed[key] = value
	if isRacy {
		lock.Unlock()
		lock.Lock()
	}
	table = changed
	lock.Unlock()
}

func serve(answer http.ResponseWriter, request *http.Request) {
	var key int
	var value string
	fmt.Sscanf(request.URL.Path, "/%d/%s", &key, &value)
	if request.Method == "PUT" {
		put(key%16, value)
		return
	}
	lock.Lock()
	value = table[key%16]
	lock.Unlock()
	fmt.Fprint(answer, value)
}

func main() {
	panic(http.ListenAndServe(":8000", http.HandlerFunc(serve)))
}
