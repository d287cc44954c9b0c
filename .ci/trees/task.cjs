module.exports = (input) => {
  if (input === 'exit') process.exit(1)
  if (input === 'throw') return new Promise(() => setTimeout(() => assertNever()))
  return 2 * input
}
module.exports.run = module.exports

function assertNever() {
  throw new Error('uncaught')
}

if (process.env.POOL === 'workerpool') require('workerpool').worker({ run: module.exports })
