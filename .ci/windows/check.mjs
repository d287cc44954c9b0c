// Usage: node check.mjs FILE. Writes what the services saw, which must be the same on Linux and on Windows.
import { mkdirSync, writeFileSync } from 'node:fs'
import { simulation } from 'petrel/testing'

mkdirSync('node_modules/own', { recursive: true })
writeFileSync('node_modules/own/data.txt', 'data')
writeFileSync('node_modules/own/index.js', "module.exports = require('./read')")
writeFileSync(
  'node_modules/own/read.js',
  "module.exports = require('fs').readFileSync(__dirname + '/data.txt', 'utf8')",
)
const services = { app: { run: './service.mjs' }, nested: { run: './packages/api/own.cjs', ready: 'exit' } }
const lines = []
await simulation({ name: 'paths', services, runs: 5 }, async (sim) => {
  await sim.withFaults(() => sim.allSettled([fetch('http://app')]))
  await sim.settle()
  lines.push(
    await (await fetch('http://app')).text(),
    ...sim.service('app').output(),
    ...sim.service('nested').output(),
  )
})
writeFileSync(process.argv[2], lines.join('\n'))
