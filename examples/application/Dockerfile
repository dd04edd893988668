FROM debian:trixie-slim
RUN apt-get update && apt-get install --yes --no-install-recommends python3-redis
COPY app.py /app.py
ENTRYPOINT ["python3", "/app.py"]
