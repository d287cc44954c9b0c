// Runs the five systems of the installed package: in simulation, and as real processes with a client.
import { mkdirSync, writeFileSync } from 'node:fs'
import { check } from './check.mjs'

const petrel = (line, output = /^/) => check(`npx petrel ${line}`, { exitCode: 0, output })

/** A new ring asks its client to try again until gossip has reached every member, which takes a few rounds. */
const MAX_WRITE_ATTEMPTS = 10

async function write(name) {
  for (let attempt = 1; ; attempt++) {
    try {
      return await petrel(`client ${name} set bird fulmar`)
    } catch (error) {
      if (attempt === MAX_WRITE_ATTEMPTS || !error.message.includes('try again')) throw error
    }
  }
}

async function useStore(name) {
  await write(name)
  await petrel(`client ${name} get bird`, /fulmar/)
}

async function usePipeline(name, size) {
  await petrel(`data ${name} ${size} --out ${name}-data`)
  await petrel(`compute ${name} --data ${name}-data --results ${name}-expected`)
  await petrel(`client ${name} --data ${name}-data --results ${name}-actual`)
  await check(`diff -r ${name}-expected ${name}-actual/session_*`, { exitCode: 0, output: /^$/ })
}

async function useSearch(name) {
  mkdirSync('documents')
  writeFileSync('documents/birds.txt', 'A fulmar glides over the sea.')
  await petrel(`client ${name} put documents/birds.txt`)
  await petrel(`client ${name} search fulmar`, /birds\.txt/)
}

const PIPELINE_IS_READY = /^(?=[^]*gateway +is up)(?=[^]*leads the monitors)/

/** `ready` is what `petrel up` has printed once a client can connect. */
const SYSTEMS = {
  'raft-kv': { ready: /leads in term/, use: useStore },
  'dht-kv': { ready: /^(?:[^]*?is a member of the ring){3}/, use: useStore },
  'coffee-shop': { ready: PIPELINE_IS_READY, use: (name) => usePipeline(name, '--transactions 2000') },
  'bike-rides': { ready: PIPELINE_IS_READY, use: (name) => usePipeline(name, '--trips 2000') },
  distrisearch: { ready: /^(?=[^]*coordinates)(?:[^]*?is a member of the ring){3}/, use: useSearch },
}

for (const [name, { ready, use }] of Object.entries(SYSTEMS)) {
  // A shorter sweep does not reach every `sometimes`, and is UNKNOWN.
  await petrel(`run ${name} --runs 100`, /PASS/)
  await check(`npx petrel up ${name}`, { output: ready, runsUntilInterrupted: true, meanwhile: () => use(name) })
}
