process.on('beforeExit', () => console.log('never'))
process.on('exit', (code) => console.log('exit', code, process.exitCode))
for (const wrong of ['text', 1.5, {}])
  try {
    process.exit(wrong)
  } catch ({ name, code }) {
    console.log(typeof wrong, name, code)
  }
setTimeout(() => {
  Promise.resolve().then(() => console.log('never'))
  process.nextTick(() => console.log('never'))
  try {
    process.exit(5)
  } finally {
    console.log('never')
  }
}, 1)
