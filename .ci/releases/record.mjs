// The command that is recorded: it starts the release's server, and sends the requests of its script one after another.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { port, script, server } from './release.mjs'

const POLL_MS = 250
const origin = `http://127.0.0.1:${port}`
const child = spawn(process.execPath, [server.run, ...(server.arguments ?? [])], { stdio: 'inherit' })
const exited = once(child, 'exit')

function isListening() {
  const socket = connect(port, '127.0.0.1')
  return once(socket, 'connect').then(
    () => Boolean(socket.destroy()),
    () => false,
  )
}

/** A client with its own cookies and headers. `status` is the one that a request must get, if it is to fail. */
function client(commonHeaders = {}) {
  const cookies = new Map()
  return async (method, path, body, status) => {
    const cookie = Array.from(cookies, (pair) => pair.join('=')).join('; ')
    const headers = { ...(body && { 'content-type': 'application/json' }), ...(cookie && { cookie }), ...commonHeaders }
    const request = { method, headers, redirect: 'manual', ...(body && { body: JSON.stringify(body) }) }
    const response = await fetch(origin + path, request)
    const text = await response.text()
    const isExpected = status === undefined ? response.status < 400 : response.status === status
    assert.ok(isExpected, `${method} ${path}: ${response.status} ${text.slice(0, 400)}`)
    for (const line of response.headers.getSetCookie()) cookies.set(.../^([^=]*)=([^;]*)/.exec(line).slice(1))
    return text.startsWith('{') ? JSON.parse(text) : text
  }
}

try {
  while (!(await isListening())) {
    assert.equal(child.exitCode, null, 'The server has ended.')
    await delay(POLL_MS)
  }
  await script(client, origin)
} finally {
  child.kill()
  await exited
}
