process.on('beforeExit', (code) => console.log('beforeExit', code))
await new Promise(() => {})
console.log('never')
