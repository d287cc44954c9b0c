const { Worker, isMainThread, parentPort, workerData } = require('node:worker_threads')
if (isMainThread)
  require('./serve.cjs')(
    () => new Promise((resolve) => new Worker(__filename, { workerData: 21 }).once('message', resolve)),
  )
else parentPort.postMessage(2 * workerData)
