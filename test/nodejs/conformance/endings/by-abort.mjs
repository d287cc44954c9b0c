process.on('exit', () => console.log('never'))
console.log('aborts')
setTimeout(() => process.abort(), 1)
