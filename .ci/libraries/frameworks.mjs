// Two writing routes under a prefix in each framework, and a test of one of them.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import pg from 'pg'

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL })
await pool.query('CREATE TABLE notes (id serial)')
const PATH = '/api/notes/first'
const PATTERN = '/notes/:slug'

async function write() {
  await pool.query('INSERT INTO notes DEFAULT VALUES')
  return 'done'
}

async function send(server) {
  if (!server.listening) await once(server, 'listening')
  return await fetch(`http://127.0.0.1:${server.address().port}${PATH}`, { method: 'PUT' })
}

async function testExpress(packageName) {
  const { default: express } = await import(packageName)
  const handle = (_request, response, next) => write().then((text) => response.end(text), next)
  const router = express.Router().put(PATTERN, handle).delete(PATTERN, handle)
  return await send(express().use('/api', router).all('/other', handle).listen(0, '127.0.0.1'))
}

const tests = {
  express: () => testExpress('express'),
  express4: () => testExpress('./older/express.cjs'),
  fastify: async () => {
    const { fastify } = await import('fastify')
    const app = fastify()
    app.register(async (api) => void api.route({ method: ['PUT', 'DELETE'], url: PATTERN, handler: write }), {
      prefix: '/api',
    })
    const { statusCode } = await app.inject({ method: 'PUT', url: PATH })
    return { status: statusCode }
  },
  hono: async () => {
    const { Hono } = await import('hono')
    const api = new Hono().on(['PUT', 'DELETE'], PATTERN, async (context) => context.text(await write()))
    return await new Hono().route('/api', api).request(PATH, { method: 'PUT' })
  },
  koa: async () => {
    const { default: Koa } = await import('koa')
    const { default: Router } = await import('@koa/router')
    const handle = async (context) => (context.body = await write())
    const router = new Router({ prefix: '/api' }).put(PATTERN, handle).delete(PATTERN, handle)
    return await send(new Koa().use(router.routes()).listen(0, '127.0.0.1'))
  },
  nest: async () => {
    const { Controller, Delete, Module, Put } = await import('@nestjs/common')
    const { NestFactory } = await import('@nestjs/core')
    class Notes {
      save() {
        return write()
      }
      remove() {
        return write()
      }
    }
    const methods = Object.getOwnPropertyDescriptors(Notes.prototype)
    Put(PATTERN)(Notes.prototype, 'save', methods.save)
    Delete(PATTERN)(Notes.prototype, 'remove', methods.remove)
    Controller()(Notes)
    class Root {
      name = 'root'
    }
    Module({ controllers: [Notes] })(Root)
    const app = await NestFactory.create(Root, { abortOnError: false })
    return await send(await app.setGlobalPrefix('api').listen(0, '127.0.0.1'))
  },
}

assert.equal((await tests[process.argv[2]]()).status, 200)
process.exit(0)
