// Data that Node's library creates is plain data to the program.
import assert from 'node:assert/strict'
import { EventEmitter } from 'node:events'
import fs from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import v8 from 'node:v8'

const state = { list: [1], map: new Map([['at', new Date(0)]]) }
for (const copy of [structuredClone(state), v8.deserialize(v8.serialize(state))])
  console.log(isDeepStrictEqual(copy, state), copy.constructor === Object, copy.map.get('at').constructor === Date)
const body = await new Response('{"list":[1]}').json()
console.log(body.constructor === Object, body.list.constructor === Array)
fs.mkdirSync('empty')
console.log(fs.readdirSync('empty').constructor === Array, (await fs.promises.readdir('empty')).constructor === Array)
const names = new EventEmitter().on('a', () => {}).eventNames()
assert.deepEqual(names, ['a'])
assert.throws(() => assert.deepEqual(names, ['b']))
console.log(isDeepStrictEqual(Object.create(null), structuredClone({})), typeof Symbol.dispose)
console.log(typeof process.report.getReport)
console.log(process.hrtime([0, 999_999_999])[1] >= 0)
