import { readdirSync } from 'node:fs'

// Like knex, this lists the project to find its configuration, and prints a stack trace when it fails.
const error = new Error(`found ${readdirSync('.').find((name) => name === 'package.json')}`)
process.stderr.write(`${error.stack}\n`)
process.exit(1)
