// Runs the five systems of the installed package: in simulation, and as real processes with a client.
import { mkdirSync, writeFileSync } from 'node:fs'
import { check } from './check.mjs'

const petrel = (line, output = /^/) => check(`npx petrel ${line}`, { exitCode: 0, output })

async function useStore(name) {
  await petrel(`client ${name} set bird fulmar`)
  await petrel(`client ${name} get bird`, /fulmar/)
}

async function usePipeline(name, size) {
  await petrel(`data ${name} ${size} --out ${name}-data`)
  await petrel(`compute ${name} --data ${name}-data --results ${name}-expected`)
  await petrel(`client ${name} --data ${name}-data --results ${name}-actual`)
  await check(`diff -r ${name}-expected ${name}-actual`, { exitCode: 0, output: /^$/ })
}

async function useSearch(name) {
  mkdirSync('documents')
  writeFileSync('documents/birds.txt', 'A fulmar glides over the sea.')
  await petrel(`client ${name} put documents/birds.txt`)
  await petrel(`client ${name} search fulmar`, /birds\.txt/)
}

const USES = {
  'raft-kv': useStore,
  'dht-kv': useStore,
  'coffee-shop': (name) => usePipeline(name, '--transactions 2000'),
  'bike-rides': (name) => usePipeline(name, '--trips 2000'),
  distrisearch: useSearch,
}

for (const [name, use] of Object.entries(USES)) {
  await petrel(`run ${name} --runs 5`, /PASS/)
  // A cluster that is ready prints a client's command as the next step.
  await check(`npx petrel up ${name}`, {
    output: /petrel client /,
    runsUntilInterrupted: true,
    meanwhile: () => use(name),
  })
}
