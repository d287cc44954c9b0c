process.on('uncaughtExceptionMonitor', (error, origin) => console.log('monitor', error.message, origin))
process.on('exit', (code) => console.log('exit', code))
setTimeout(() => console.log('never'), 5)
setTimeout(() => {
  process.nextTick(() => console.log('never'))
  throw new RangeError('too far')
}, 1)
