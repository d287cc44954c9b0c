const { existsSync, readFileSync } = require('node:fs')

let policy

// Only the first request of all runs this function.
function loadPolicy() {
  return { reserved: Number(readFileSync('reserved.txt', 'utf8')), isLenient: existsSync('lenient') }
}

exports.getPolicy = () => {
  return (policy ??= loadPolicy())
}
