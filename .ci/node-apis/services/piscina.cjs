const Piscina = require('piscina')
if (Piscina.isWorkerThread) module.exports = (n) => 2 * n
else {
  const pool = new Piscina({ filename: __filename, minThreads: 2, maxThreads: 2 })
  require('./serve.cjs')(() => pool.run(21))
}
