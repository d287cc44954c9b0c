import assert from 'node:assert/strict'
import { test } from 'node:test'
import { simulation } from 'petrel/testing'
import { servicesFor } from './services.mjs'

const post = (path) =>
  fetch(`http://api:3000${path}`, { method: 'POST' }).then(
    ({ status }) => status,
    () => 'no response',
  )

const reserveName = (version, runs) =>
  simulation({ services: servicesFor('./s3-names.mjs', version), runs }, async (sim) => {
    const status = await sim.withFaults(['network'], () => post('/petrel/user-1'))
    assert.notEqual(status, 409, 'a free name was refused')
    if (status === 201) assert.equal(await post('/petrel/user-2'), 409)
  })

const credit = (version, runs) =>
  simulation({ services: servicesFor('./sqs-credits.mjs', version), runs }, async (sim) => {
    const status = await sim.withFaults(['network'], () => post('/credits'))
    // Longer than the visibility timeout, after which SQS delivers an undeleted message again.
    await sim.sleep('90s')
    const credits = await (await fetch('http://api:3000/credits')).json()
    assert.ok(credits.length <= 1, 'credited twice')
    if (status === 202) assert.deepEqual(credits, [10])
  })

test('S3: a retried conditional write refuses a free name', () =>
  assert.rejects(reserveName('bug', 100), /free name was refused/))
test('S3: reading the owner back fixes it', () => reserveName('fix', 10))

test('SQS: deduplicating by message id credits twice', () => assert.rejects(credit('bug', 100), /credited twice/))
test('SQS: an id in the body fixes it', () => credit('fix', 10))
