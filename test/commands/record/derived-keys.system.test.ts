import { pbkdf2Sync, scryptSync } from 'node:crypto'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { captureCommand } from '../../../commands/record/run-command.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'

const SERVER = `const crypto = require('node:crypto')
  crypto.scryptSync('outside any request', 'salt', 16)
  const server = require('node:http').createServer(async (request, response) => {
    await require('node:util').promisify(crypto.scrypt)('one', 'salt', 16)
    crypto.pbkdf2Sync('two', 'salt', 1, 16, 'sha256')
    const key = await crypto.subtle.importKey('raw', Buffer.from('three'), 'PBKDF2', false, ['deriveBits'])
    await crypto.subtle.deriveBits({ name: 'PBKDF2', hash: 'SHA-256', salt: Buffer.from('salt'), iterations: 1 }, key, 128)
    response.end()
  }).listen(0, '127.0.0.1', async () => {
    await fetch('http://127.0.0.1:' + server.address().port + '/login', { method: 'POST' })
    server.close().closeAllConnections()
  })`

test('a recording has the keys that each request derives', async () => {
  const file = join(temporaryFolder({ 'server.cjs': SERVER }), 'server.cjs')
  const order = { databases: undefined, allowsRemote: false, environments: [], needsSchema: false }
  const { capture } = await captureCommand([process.execPath, file], order, async (seen) => seen)
  const keys = [
    scryptSync('one', 'salt', 16),
    ...['two', 'three'].map((one) => pbkdf2Sync(one, 'salt', 1, 16, 'sha256')),
  ]
  expect(capture.streams.flat()).toMatchObject([{ derivedKeys: keys.map((key) => key.toString('hex')) }])
})
