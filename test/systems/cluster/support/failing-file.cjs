// While the file FAILING_SWITCH exists, opening a path that ends in FAILING_PATH fails with EIO. Each failure is logged.
const fs = require('node:fs')
const { syncBuiltinESMExports } = require('node:module')

const { FAILING_PATH, FAILING_SWITCH } = process.env
const { existsSync, appendFileSync } = fs
for (const name of ['openSync', 'statSync']) {
  const call = fs[name]
  fs[name] = (path, ...more) => {
    if (!String(path).endsWith(FAILING_PATH) || !existsSync(FAILING_SWITCH)) return call(path, ...more)
    appendFileSync(`${FAILING_SWITCH}.log`, '.')
    throw Object.assign(new Error(`EIO: i/o error, open '${path}'`), { code: 'EIO', syscall: 'open' })
  }
}
syncBuiltinESMExports()
