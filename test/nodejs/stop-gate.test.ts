import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { expect, test } from 'vitest'
import { closeStopGate, createStopGate } from '../../nodejs/host/stop-gate.ts'

const TAKES_TURNS = `
  const { parentPort, workerData: { url, gate, counts } } = require('node:worker_threads')
  import(url).then(({ useStopGate, beginTurn, endTurn }) => {
    useStopGate(gate)
    for (;;) {
      beginTurn()
      const begun = Atomics.add(counts, 0, 1) + 1
      parentPort.postMessage('in a turn')
      Atomics.wait(counts, 0, begun, 50)
      Atomics.add(counts, 1, 1)
      endTurn()
    }
  })`

test('a worker thread is terminated only between event loop turns of a simulated program', async () => {
  const gate = createStopGate()
  const counts = new Int32Array(new SharedArrayBuffer(8))
  const url = new URL('../../dist/nodejs/host/stop-gate.js', import.meta.url).href
  const worker = new Worker(TAKES_TURNS, { eval: true, workerData: { url, gate, counts } })
  await once(worker, 'message')
  await closeStopGate(gate)
  await worker.terminate()
  const [begun, finished] = counts
  expect(finished).toBe(begun)
})
