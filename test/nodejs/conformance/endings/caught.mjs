process.on('uncaughtException', (error, origin) => console.log('caught', error?.message ?? error, origin))
process.on('unhandledRejection', (reason, promise) => {
  console.log('rejected', reason, promise instanceof Promise)
  setTimeout(() => promise.catch(() => console.log('late')), 1)
})
process.on('exit', (code) => console.log('exit', code))
// The steps are chained, because timers with different delays can fire together on a busy host.
process.on('rejectionHandled', (promise) => {
  console.log('handled', promise instanceof Promise)
  process.emitWarning('careful', { type: 'OwnWarning', code: 'W1' })
})
process.on('warning', ({ name, message, code }) => {
  console.log('warning', name, message, code)
  setTimeout(() => console.log('goes on'), 1)
})
setTimeout(() => {
  setTimeout(() => {
    setTimeout(() => Promise.reject('why'), 1)
    throw null
  }, 1)
  throw new Error('thrown')
}, 1)
