// A correct service in several files. The tests of the cache edit a copy of it.
const { createServer } = require('node:http')
const { Pool } = require('pg')

const ROUTES = { '/seats': require('./seats.cjs').book, '/names': require('./names.cjs').claim }

const pool = new Pool({ connectionString: process.env.DATABASE_URL })
const server = createServer(async (request, response) => {
  const status = await ROUTES[request.url](pool, request).catch(() => 500)
  response.writeHead(status).end()
})

module.exports = { pool, server }
