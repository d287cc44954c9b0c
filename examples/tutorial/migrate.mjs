import { readFileSync } from 'node:fs'
import { db } from './db.mjs'

await db.query(readFileSync('schema.sql', 'utf8'))
await db.end()
