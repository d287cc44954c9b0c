const { existsSync } = require('node:fs')
const { join } = require('node:path')

const NODE_MAJOR = 26

function findStartProblem() {
  // npm only warns about `engines`.
  if (Number.parseInt(process.versions.node, 10) < NODE_MAJOR)
    return `Petrel needs Node.js ${NODE_MAJOR}, and this is ${process.version}.`
  if (existsSync(join(__dirname, '../../dist/cli.js'))) return undefined
  return (
    'Petrel was installed without being built. In a clone, run `npm ci`. In your project, install the tarball that ' +
    '`npm pack` writes in a clone, or install from git without --ignore-scripts.'
  )
}

/** Says what to do if Node is too old, or if `dist/` is missing, as after an install from git with `--ignore-scripts`. */
exports.startProblem = findStartProblem()
