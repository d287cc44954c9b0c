let version = 'unknown'
try {
  version = require('node:child_process').execSync('git rev-parse HEAD').toString()
} catch {}
require('./serve.cjs')(() => version)
