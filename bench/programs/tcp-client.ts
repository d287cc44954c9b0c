import { once } from 'node:events'
import { connect } from 'node:net'
import type { NodeOperation } from '../../nodejs/node-client.ts'
import type { Operation } from './programs.ts'

// A Node client must be the default export of its file.
// oxlint-disable-next-line import/no-default-export
export default async function ask({ id, input, servers }: NodeOperation<Operation>): Promise<string> {
  const socket = connect(3000, servers[id % servers.length])
  try {
    socket.write(`${input.action} ${input.key} ${input.value}\n`)
    let answer = ''
    while (!answer.endsWith('\n')) answer += String(await once(socket, 'data'))
    return answer.trim()
  } finally {
    socket.destroy()
  }
}
