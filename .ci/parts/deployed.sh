# 600 runs of each system's deployed program, about half of them with TLS
# Slices: raft-kv dht-kv distrisearch coffee-shop bike-rides job-queue
[ "$slice" != job-queue ] || cd examples/job-queue
step "$slice is swept as deployed" 5400 node "$root/bin/petrel.js" run "$slice" --deployed --runs 600 || true
