import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setTimeout } from 'node:timers/promises'
import Fastify from 'fastify'
import { database } from './kit.mjs'

const db = await database('interrupted', 'CREATE TABLE notes (id serial PRIMARY KEY)')
const app = Fastify()
for (const url of ['/first', '/second'])
  app.post(url, async () => (await db.query('INSERT INTO notes DEFAULT VALUES'), {}))
const post = async (url) => assert.equal((await app.inject({ method: 'POST', url })).statusCode, 200)

test('first', () => post('/first'))
test('second, after a wait in which to press Ctrl-C', async () => (await setTimeout(20_000), post('/second')))
