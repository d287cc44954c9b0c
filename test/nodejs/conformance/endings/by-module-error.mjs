process.on('exit', (code) => console.log('exit', code))
setTimeout(() => console.log('never'), 0)
await Promise.resolve()
console.log(undefined.name)
