let rounds = 0
process.on('beforeExit', (code) => {
  console.log('beforeExit', code, process.exitCode)
  if (++rounds < 3) setTimeout(() => console.log('found more to do'), 1)
})
process.on('exit', (code) => {
  console.log('exit', code, process.exitCode)
  setTimeout(() => console.log('never'), 0)
  process.nextTick(() => console.log('nor this'))
})
process.stdout.write('written\n', () => console.log('called back'))
console.log(process.stdout.write('more\n'), process.stdout.writable, process.stdout.fd, process.stderr.fd)
