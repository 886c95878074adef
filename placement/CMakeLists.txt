dockherd_folder(placement LINKS dockherd_trust abseil-time)
