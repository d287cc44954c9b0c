// The process is killed just before its first rename.
const fs = require('node:fs')
const { syncBuiltinESMExports } = require('node:module')

fs.renameSync = () => process.kill(process.pid, 'SIGKILL')
syncBuiltinESMExports()
