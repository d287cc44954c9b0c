process.on('uncaughtExceptionMonitor', (error, origin) => console.log('monitor', error.message, origin))
process.on('exit', (code) => console.log('exit', code))
setTimeout(async () => {
  setImmediate(() => console.log('never'))
  process.nextTick(() => console.log('still this'))
  throw new TypeError('nobody')
}, 1)
