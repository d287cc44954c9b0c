module.exports = (answer) =>
  require('node:http')
    .createServer(async (request, response) => response.end(String(await answer(request))))
    .listen(process.env.PORT, '127.0.0.1')
