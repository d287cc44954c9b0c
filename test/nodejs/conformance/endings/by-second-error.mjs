process.on('uncaughtException', (error) => {
  console.log('caught', error.message)
  throw new Error('second')
})
process.on('exit', (code) => console.log('exit', code))
setTimeout(() => {
  throw new Error('first')
}, 1)
