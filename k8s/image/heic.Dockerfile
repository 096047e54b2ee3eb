# A base image with the HEIC decoder, which the default one lacks. See docs/deploy/one-node.md#heic-thumbnails.
FROM mcr.microsoft.com/dotnet/aspnet:11.0-resolute
RUN apt-get update && apt-get install -y --no-install-recommends libheif1 libheif-plugin-libde265 && rm -rf /var/lib/apt/lists/*
