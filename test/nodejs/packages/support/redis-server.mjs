// As much of a Redis server as a client needs for SET and GET.
import { createServer } from 'node:net'

const COMMAND = /^\*(\d+)\r\n/
const PART = /^\$(\d+)\r\n/

/** Parses the first command and returns it with the remaining input. Undefined if it is incomplete. */
function next(input) {
  const head = COMMAND.exec(input)
  if (head === null) return undefined
  let rest = input.slice(head[0].length)
  const parts = []
  while (parts.length < Number(head[1])) {
    const part = PART.exec(rest)
    const end = part === null ? Infinity : part[0].length + Number(part[1])
    if (rest.length < end + 2) return undefined
    parts.push(rest.slice(part[0].length, end))
    rest = rest.slice(end + 2)
  }
  return { parts, rest }
}

export function serve(port) {
  const values = new Map()
  const answers = {
    info: () => '$16\r\nredis_version:7\n\r\n',
    set: (key, value) => {
      values.set(key, value)
      return '+OK\r\n'
    },
    get: (key) => (values.has(key) ? `$${values.get(key).length}\r\n${values.get(key)}\r\n` : '$-1\r\n'),
  }
  createServer((socket) => {
    let input = ''
    socket.setEncoding('latin1').on('error', () => {})
    socket.on('data', (data) => {
      input += data
      for (let command = next(input); command !== undefined; command = next(input)) {
        const [name, ...items] = command.parts
        socket.write(answers[name.toLowerCase()]?.(...items) ?? `-ERR unknown command '${name}'\r\n`, 'latin1')
        input = command.rest
      }
    })
  }).listen(port)
}
