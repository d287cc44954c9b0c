import { appendFile, readFile } from 'node:fs/promises'
import { defineEventHandler, readBody } from 'h3'

export default defineEventHandler(async (event) => {
  if (event.method === 'POST') await appendFile('notes', (await readBody(event)).name, { flush: true })
  return await readFile('notes', 'utf8')
})
