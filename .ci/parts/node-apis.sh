# Native addons, monitoring tools, gRPC and threads, compared with real Node
project .ci/node-apis --ignore-scripts || return 0
step 'services answer as on Node, and repeat' 1800 node check.mjs || true
