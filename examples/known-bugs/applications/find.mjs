// Usage: node find.mjs [NAME…]. Prints the report of each application, and exits with 1 if a bug is not found.
import { checkOperations, SimulationFailure } from 'petrel/testing'
import auth from './better-auth/operations.mjs'
import vendure from './vendure/operations.mjs'

const BUGS = {
  'better-auth': [auth, 'race: firstOwnerLeaves || secondOwnerLeaves'],
  vendure: [vendure, 'race: pay || pay', 'race: add || add', 'crash: api'],
}

for (const name of process.argv.length > 2 ? process.argv.slice(2) : Object.keys(BUGS)) {
  if (!Object.hasOwn(BUGS, name)) throw new Error(`Unknown test ${name}. Choose from: ${Object.keys(BUGS).join(', ')}`)
  const [options, ...findings] = BUGS[name]
  const error = await checkOperations({ name, ...options }).catch((thrown) => thrown)
  console.log(error?.message ?? `${name} passed`)
  for (const finding of findings) {
    const isFound = error instanceof SimulationFailure && error.message.includes(finding)
    console.log(`${finding}: ${isFound ? 'found' : 'NOT FOUND'}`)
    if (!isFound) process.exitCode = 1
  }
}
