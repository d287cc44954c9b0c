// A store that appends each write to a file as a JSON line before acknowledging it.
import { appendFile, open, readFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { createInterface } from 'node:readline'

// A killed process may have left values that are not durable yet.
if (process.env['SYNC'] === 'yes') await appendFile('log', '\n', { flush: true })

const values = new Map<string, string>()
for (const line of (await readFile('log', 'utf8').catch(() => '')).split('\n')) {
  if (!line.endsWith('}')) continue
  const { key, value } = JSON.parse(line)
  values.set(key, value)
}

let last = Promise.resolve()

/** Writes are serialized, so that the file has the same order as memory. */
function set(key: string, value: string) {
  return (last = last.then(() => keep(key, value)))
}

async function keep(key: string, value: string) {
  await appendFile('log', `${JSON.stringify({ key, value })}\n`)
  if (process.env['SYNC'] === 'yes') {
    const log = await open('log', 'r')
    await log.sync()
    await log.close()
  }
  values.set(key, value)
}

createServer(async (socket) => {
  socket.on('error', () => {})
  try {
    for await (const line of createInterface({ input: socket })) {
      const { action, key, value } = JSON.parse(line)
      if (action === 'set') await set(key, value)
      socket.write(`${JSON.stringify(values.get(key) ?? null)}\n`)
    }
  } catch {
    // The client has gone.
  }
}).listen(3000)
