const { runInThisContext } = require('node:vm')
const { startProblem } = require('./built.cjs')

if (startProblem) throw new Error(startProblem)

/**
 * Loads a module with Node's own loader. Jest's loader cannot require ES modules, and its sandbox has only a copy of the
 * `process` whose event loop Petrel must control.
 */
module.exports = runInThisContext('process').getBuiltinModule('module').createRequire(__filename)
