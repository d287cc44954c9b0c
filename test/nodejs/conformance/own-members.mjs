// Packages add their own properties to sockets and servers, sometimes before Node's constructor has run.
import dgram from 'node:dgram'
import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import { inherits } from 'node:util'

const OWN = ['options', 'port', 'host', 'sockets', 'network', 'peer', 'requests', 'number', 'taken', 'isOpen', 'fail']
const give = (thing) => Object.assign(thing, Object.fromEntries(OWN.map((name) => [name, `own ${name}`])))
const kept = (thing) => OWN.every((name) => thing[name] === `own ${name}`)

function OldServer(listener) {
  give(this)
  net.Server.call(this, listener)
}
inherits(OldServer, net.Server)
class Server extends net.Server {
  constructor(listener) {
    super(listener)
    give(this)
  }
}
class Client extends net.Socket {
  constructor(options) {
    super(options)
    give(this)
  }
}
for (const Own of [OldServer, Server]) {
  const server = new Own((socket) => give(socket).end('welcome')).listen()
  await once(server, 'listening')
  const client = new Client().connect(server.address().port)
  const [data] = await once(client, 'data')
  console.log(Own.name, String(data), kept(server), kept(client))
  server.close()
  await once(server, 'close')
}

const web = give(http.createServer((request, response) => response.end(request.url))).listen()
await once(web, 'listening')
const answer = await fetch(`http://127.0.0.1:${web.address().port}/path`)
console.log(await answer.text(), kept(web))
web.close()
web.closeAllConnections()

const datagrams = give(dgram.createSocket('udp4'))
datagrams.bind()
await once(datagrams, 'listening')
datagrams.send('to myself', datagrams.address().port)
const [message] = await once(datagrams, 'message')
console.log(String(message), kept(datagrams))
datagrams.close()
