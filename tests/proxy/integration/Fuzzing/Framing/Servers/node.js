// The Node.js servers of the framing fuzzer. RealServer.cs describes the output, and FuzzRequest.cs the replies.
const crypto = require('node:crypto');
const http = require('node:http');
const http2 = require('node:http2');

const [protocol, port] = process.argv.slice(2);
const statuses = { Early: 404, Duplex: 409, Switched: 200 };

const getReply = target => target.split('/')[3];
const createBody = target => `HTTP/1.1 200 OK\r\nx-target: /forged${target}\r\ncontent-length: 0\r\n\r\n`;
const ignore = () => {};

function report(connection, line, body = '', isComplete = false) {
  console.log(JSON.stringify([connection ?? 0, line, body, isComplete]));
}

function serve(request, response) {
  const connection = request.socket.remotePort;
  const line = `${request.method} ${request.url}`;
  const reply = getReply(request.url);
  response.statusCode = statuses[reply] ?? Number(request.url.split('/')[4] ?? 200);
  response.setHeader('x-target', request.url);
  if (reply === 'Early' || request.method === 'CONNECT') {
    report(connection, line);
    respond(request, response, reply);
    return;
  }

  if (reply === 'Duplex') response.flushHeaders();
  if (reply === 'EarlyHints') response.writeEarlyHints({ link: '</style.css>; rel=preload' });
  let body = '';
  let isComplete = false;
  request.on('data', data => body += data.toString('latin1'));
  request.on('end', () => {
    // In HTTP/2, this event also follows a reset.
    isComplete = !request.stream?.closed && !request.stream?.destroyed;
    if (!isComplete) return;
    report(connection, line, body, true);
    respond(request, response, reply);
  });
  request.on('close', () => isComplete || report(connection, line, body));
}

function respond(request, response, reply) {
  const body = createBody(request.url);
  const hasNoBody = request.method === 'HEAD' || [204, 205, 304].includes(response.statusCode);
  const abort = () => response.destroy(new Error('The request asked for this failure.'));
  if (reply === 'Dropped') {
    abort();
  } else if (hasNoBody || (reply !== 'Chunked' && reply !== 'Truncated')) {
    response.end(body);
  } else {
    response.write(body.slice(0, 20));
    response.addTrailers({ 'x-checksum': '1' });
    setTimeout(reply === 'Truncated' ? abort : () => response.end(body.slice(20)), 2);
  }
}

// The parser has already released the socket, so it would not see another request after a refusal.
function upgrade(request, socket) {
  report(socket.remotePort, `${request.method} ${request.url}`);
  socket.on('error', ignore).on('end', () => socket.end()).resume();
  const body = createBody(request.url);
  if (getReply(request.url) !== 'Switched') {
    socket.write(`HTTP/1.1 404 Not Found\r\nx-target: ${request.url}\r\ncontent-length: ${body.length}\r\n\r\n${body}`);
    socket.on('data', data => report(socket.remotePort, 'DATA after a refused upgrade', data.toString('latin1')));
    return;
  }

  const key = `${request.headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
  const accept = crypto.createHash('sha1').update(key).digest('base64');
  socket.end(`HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: ${request.headers.upgrade}\r\n`
    + `sec-websocket-accept: ${accept}\r\nx-target: ${request.url}\r\n\r\n${body}`);
}

function rejectMalformedRequest(error, socket) {
  if (error.rawPacket?.length > 0) report(socket.remotePort, error.rawPacket.toString('latin1').split('\r\n')[0]);
  socket.destroy();
}

const server = protocol === 'h2c'
  ? http2.createServer({ settings: { enableConnectProtocol: true } }, serve).on('connect', serve)
  : http.createServer(serve).on('upgrade', upgrade).on('clientError', rejectMalformedRequest);
server.listen(Number(port), '127.0.0.1');
