process.on('exit', () => console.log('never'))
process.on('SIGINT', (signal, number) => {
  console.log('heard', signal, number)
  console.log('is alive:', process.kill(process.pid, 0))
  process.removeAllListeners('SIGINT')
  process.kill(process.pid, 'SIGTERM')
})
try {
  process.kill(process.pid, 'SIGWHAT')
} catch ({ name, code }) {
  console.log(name, code)
}
console.log('sent:', process.kill(process.pid, 'SIGINT'))
setTimeout(() => console.log('never'), 1000)
