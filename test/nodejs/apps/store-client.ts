import { once } from 'node:events'
import { connect } from 'node:net'

export default async function ask({ input, servers }: { input: object; servers: string[] }) {
  const socket = connect(3000, servers[0])
  try {
    socket.write(`${JSON.stringify(input)}\n`)
    let answer = ''
    while (!answer.endsWith('\n')) answer += String(await once(socket, 'data'))
    return JSON.parse(answer)
  } finally {
    socket.destroy()
  }
}
