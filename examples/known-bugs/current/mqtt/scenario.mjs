// With persistent sessions, a QoS 2 message is received exactly once.
import assert from 'node:assert/strict'
import { defineSimulation } from 'petrel/testing'
const client = (ID) => ({ run: './client.mjs', env: { ID }, dependsOn: ['broker'] })
export default defineSimulation(
  { name: 'mqtt', services: { broker: { run: './broker.mjs' }, pub: client('pub'), sub: client('sub') } },
  async (sim) => {
    await fetch('http://pub:3000')
    await sim.withFaults(['network'], () => sim.sleep('5s'))
    await sim.sleep('2m')
    const lines = (name, word) =>
      sim
        .service(name)
        .output()
        .filter((line) => line.startsWith(word))
        .map((line) => line.split(' ')[1])
    const got = lines('sub', 'got')
    assert.equal(
      lines('pub', 'sent').length + lines('pub', 'failed').length,
      6,
      'a publish callback was not called once',
    )
    assert.equal(new Set(got).size, got.length, `a message was duplicated: ${got}`)
    assert.deepEqual(
      lines('pub', 'sent').filter((id) => !got.includes(id)),
      [],
      'a message was lost',
    )
  },
)
