const grpc = require('@grpc/grpc-js')
const encode = (value) => Buffer.from(JSON.stringify(value))
const decode = (bytes) => JSON.parse(bytes)
const methods = {
  double: {
    path: '/Numbers/Double',
    requestStream: false,
    responseStream: false,
    requestSerialize: encode,
    responseSerialize: encode,
    requestDeserialize: decode,
    responseDeserialize: decode,
  },
}
if (process.env.HOSTNAME === 'peer') {
  const server = new grpc.Server()
  server.addService(methods, {
    double: ({ request }, done) => done(null, { n: 2 * request.n, padding: 'x'.repeat(200_000) }),
  })
  server.bindAsync(`127.0.0.1:${process.env.PORT}`, grpc.ServerCredentials.createInsecure(), (error) => {
    if (error) throw error
  })
} else {
  const client = new (grpc.makeGenericClientConstructor(methods))(process.env.PEER, grpc.credentials.createInsecure(), {
    'grpc.keepalive_time_ms': 10_000,
  })
  require('./serve.cjs')(
    () =>
      new Promise((resolve) =>
        client.double({ n: 21 }, { deadline: Date.now() + 5000 }, (error, reply) => resolve(error ?? reply.n)),
      ),
  )
}
