// A node for the unique-ids workload. Its argument selects how it makes an id.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"math/rand"
	"os"
	"sync"
	"time"
)

type message struct {
	Src  string         `json:"src"`
	Dest string         `json:"dest"`
	Body map[string]any `json:"body"`
}

var (
	mutex  sync.Mutex
	count  int
	counts map[string]int
	seeded = rand.New(rand.NewSource(time.Now().UnixNano()))
)

func generate(node string) any {
	mutex.Lock()
	defer mutex.Unlock()
	count++
	switch os.Args[1] {
	case "random":
		for delay := range map[int]bool{1: true, 2: true, 3: true} {
			time.Sleep(time.Duration(delay+rand.Intn(5)) * time.Millisecond)
			break
		}
		return seeded.Int63()
	case "snowflake":
		return int64(node[1])<<56 | int64(count)
	case "disk":
		file, err := os.OpenFile("/tmp/ids", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
		if err != nil {
			log.Fatal(err)
		}
		file.WriteString(".")
		file.Close()
		content, _ := os.ReadFile("/tmp/ids")
		return fmt.Sprint(node, "-", len(content))
	case "panic":
		counts[node]++
	case "fatal":
		log.Fatal("out of ids")
	case "spin":
		for {
		}
	}
	return fmt.Sprint(node, "-", count)
}

func main() {
	for scanner := bufio.NewScanner(os.Stdin); scanner.Scan(); {
		var request message
		if err := json.Unmarshal(scanner.Bytes(), &request); err != nil {
			log.Fatal(err)
		}
		go func() {
			body := map[string]any{"type": "init_ok", "in_reply_to": request.Body["msg_id"]}
			if request.Body["type"] == "generate" {
				body["type"], body["id"] = "generate_ok", generate(request.Dest)
			}
			json.NewEncoder(os.Stdout).Encode(message{request.Dest, request.Src, body})
		}()
	}
}
