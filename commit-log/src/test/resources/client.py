"""Uses every gRPC call on the empty log "py". Arguments: the folder of log_pb2.py, HOST:PORT."""
import http.client
import itertools
import sys

import grpc

sys.path.insert(0, sys.argv[1])
import log_pb2 as pb  # noqa: E402

channel = grpc.insecure_channel(sys.argv[2], [("grpc.enable_http_proxy", 0)])
Code = grpc.StatusCode


def method(kind, name, reply):
    return kind("/log.v1.Log/" + name, lambda each: each.SerializeToString(), reply.FromString)


produce = method(channel.unary_unary, "Produce", pb.ProduceResponse)
consume = method(channel.unary_unary, "Consume", pb.ConsumeResponse)
produce_stream = method(channel.stream_stream, "ProduceStream", pb.ProduceResponse)
consume_stream = method(channel.unary_stream, "ConsumeStream", pb.ConsumeResponse)
get_servers = method(channel.unary_unary, "GetServers", pb.GetServersResponse)


def request(value, **more):
    return pb.ProduceRequest(log="py", record=pb.Record(value=value), **more)


def at(offset, **more):
    return pb.ConsumeRequest(log="py", offset=offset, **more)


def fails(code, call):
    try:
        call()
    except grpc.RpcError as error:
        assert error.code() == code, error
        return error.details()
    raise AssertionError("expected %s" % code)


every_byte = bytes(range(256))
assert produce(request(every_byte)).offset == 0
assert produce(request(b"zipped" * 99), compression=grpc.Compression.Gzip).offset == 1
assert consume(at(0)).record.value == every_byte
assert [each.offset for each in consume(at(0, max=9)).records] == [0, 1]
log_id = consume(at(0)).log_id
assert log_id > 0 and consume(at(1, max=9, log_id=log_id)).log_id == log_id
assert next(consume_stream(at(1, log_id=log_id))).log_id == log_id
fails(Code.NOT_FOUND, lambda: consume(at(0, log_id=0)))
fails(Code.NOT_FOUND, lambda: next(consume_stream(at(1, log_id=log_id - 1))))
assert fails(Code.OUT_OF_RANGE, lambda: consume(at(2))) == "offset out of range: 2"
fails(Code.OUT_OF_RANGE, lambda: next(consume_stream(at(2**64 - 1))))
fails(Code.NOT_FOUND, lambda: consume(pb.ConsumeRequest(log="none")))
fails(Code.INVALID_ARGUMENT, lambda: produce(pb.ProduceRequest(log="py")))
fails(Code.INVALID_ARGUMENT, lambda: channel.unary_unary("/log.v1.Log/Produce")(b"\x0a\x7f"))
fails(Code.UNIMPLEMENTED, lambda: channel.unary_unary("/log.v1.Log/None")(b""))
fails(Code.RESOURCE_EXHAUSTED, lambda: produce(request(bytes(2**20 + 1))))
fails(Code.RESOURCE_EXHAUSTED, lambda: produce(request(bytes(5 << 20))))

# A consumer learns where a log begins.
admin = http.client.HTTPConnection(sys.argv[2])
admin.request("PUT", "/logs/late", '{"startAt":70}')
assert admin.getresponse().status == 200
produce(pb.ProduceRequest(log="late", record=pb.Record(value=b"a")))
for start in (consume.future, consume_stream):
    trailers = dict(start(pb.ConsumeRequest(log="late")).trailing_metadata())
    assert (trailers["cusinart-first-offset"], trailers["cusinart-next-offset"]) == ("70", "71")

# A stream waits for new records, and replies come in the order of the requests.
tail = consume_stream(at(2))
offsets = [each.offset for each in produce_stream(request(b"%d" % i) for i in range(2, 3000))]
assert offsets == list(range(2, 3000))
assert [each.record.value for each in itertools.islice(tail, 2998)] == [b"%d" % i for i in offsets]
tail.cancel()

# An error ends a stream after the replies before it, and nothing behind it is appended.
for code, bad in [(Code.FAILED_PRECONDITION, request(b"", producer="p", sequence=9)),
                  (Code.RESOURCE_EXHAUSTED, request(bytes(5 << 20)))]:
    replies = produce_stream(iter([request(b"a", producer="p"), bad, request(b"never")]))
    assert next(replies).offset == 3000
    fails(code, lambda: next(replies))
    fails(Code.OUT_OF_RANGE, lambda: consume(at(3001)))

# A reader that pauses gets all records later.
slow = consume_stream(at(3001, max=1))
assert len(list(produce_stream(request(bytes(1 << 20)) for _ in range(24)))) == 24
assert [each.records[0].offset for each in itertools.islice(slow, 24)] == list(range(3001, 3025))
slow.cancel()

assert [each.rpc_addr for each in get_servers(pb.GetServersRequest()).servers] == [sys.argv[2]]
serving = b"\x08\x01"
assert serving in channel.unary_stream("/grpc.health.v1.Health/Watch")(b"", timeout=60)
assert channel.unary_unary("/grpc.health.v1.Health/Check")(b"") == serving
fails(Code.NOT_FOUND, lambda: channel.unary_unary("/grpc.health.v1.Health/Check")(b"\x0a\x01x"))
print("passed")
